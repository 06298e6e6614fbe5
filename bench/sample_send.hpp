// A typical command of a client.
#pragma once

namespace caucus::bench {

inline constexpr auto sample_send
  = R"({"op":"msg.send","rid":7,"conv":"d:ann:bob",)"
    R"("cid":"6f1c1d4e-3b1a-4f5e-9a51-0f6a2c1f7b11",)"
    R"("body":{"text":"hello, how are you today?"}})";

} // namespace caucus::bench
