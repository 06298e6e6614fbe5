// Batches audit records, and counts those that do not reach the disk.
#include "actors/runtime/audit_queue.hpp"

#include "model/limits/audit.hpp"
#include "storage/audit/audit_store.hpp"

#include <algorithm>

namespace caucus {

using storage::audit_class;

audit_queue::audit_queue(std::shared_ptr<storage::audit_store> store,
                         wall_clock now, std::function<void()> wake)
  : store_(std::move(store)), now_(std::move(now)), wake_(std::move(wake)) {}

storage::audit_room
audit_queue::find_room(const storage::audit_caller& caller) const {
  return store_->find_room(audit_class::grants, caller);
}

std::string audit_queue::describe_shortage() const {
  return store_->describe_shortage();
}

audit_losses audit_queue::losses() const {
  const std::lock_guard lock{mutex_};
  return losses_;
}

void audit_queue::lose(std::uint64_t count, std::string_view reason) {
  const std::lock_guard lock{mutex_};
  losses_ = {losses_.count + count, now_(), std::string{reason}};
}

void audit_queue::push(entry record, std::size_t bytes_max) {
  std::unique_lock lock{mutex_};
  if (bytes_ >= bytes_max) {
    lock.unlock();
    return lose(1, "the disk is too slow");
  }
  bytes_ += record.line.size();
  entries_.push_back(std::move(record));
  const bool is_first = entries_.size() == 1;
  lock.unlock();
  if (is_first)
    wake_();
}

audit_receipt_ptr audit_queue::add(const std::string& fields, audit_kind kind) {
  auto receipt = std::make_shared<audit_receipt>();
  receipt->kind = kind;
  const auto caller = storage::find_audit_caller(fields);
  if (!has_free_space && caller.rank != storage::audit_rank::operators) {
    lose(1, "the disk is full");
    return receipt;
  }
  // An event cannot be refused, so beyond its caller's quota it is routine.
  auto target = audit_class::routine;
  std::size_t quarters = 1;
  if (kind == audit_kind::grant) {
    target = audit_class::grants;
    quarters = 4;
  } else if (kind != audit_kind::routine
             && store_->find_room(audit_class::events, caller)
                  == storage::audit_room::enough) {
    target = audit_class::events;
    quarters = 3;
  }
  push({storage::format_audit_record({now_(), false, fields}), receipt, target},
       limits::audit_queue_bytes / 4 * quarters);
  return receipt;
}

void audit_queue::add_result(const audit_receipt_ptr& request,
                             const std::string& fields) {
  const std::size_t quarters = request->kind == audit_kind::grant ? 4 : 3;
  push({storage::format_audit_record({now_(), true, fields}), request, {}},
       limits::audit_queue_bytes / 4 * quarters);
}

void audit_queue::write_requests(const std::vector<entry>& batch,
                                 audit_class kind) {
  std::string lines;
  std::vector<audit_receipt*> receipts;
  for (const auto& record : batch)
    if (record.kind == kind) {
      lines += record.line;
      receipts.push_back(record.receipt.get());
    }
  if (lines.empty())
    return;
  const auto file = store_->append(kind, lines, now_());
  if (!file)
    return lose(receipts.size(), file.error());
  unsynced_ += receipts.size();
  for (auto* receipt : receipts)
    receipt->file = *file;
}

/// A result goes into the file of its request, so that a search needs only one
/// file at a time.
void audit_queue::write_results(const std::vector<entry>& batch) {
  std::map<std::string, std::string> by_file;
  for (const auto& record : batch)
    if (!record.kind && !record.receipt->file.empty())
      by_file[record.receipt->file] += record.line;
  for (const auto& [file, lines] : by_file) {
    const auto count
      = static_cast<std::uint64_t>(std::ranges::count(lines, '\n'));
    if (const auto written = store_->append_to(file, lines))
      unsynced_ += count;
    else
      lose(count, written.error());
  }
}

/// Marks the gap in the audit log itself, because a restart ends the warning.
void audit_queue::record_losses() {
  const auto count = losses().count;
  if (count == recorded_losses_ || !has_free_space)
    return;
  const auto fields = "role=node op=audit.lost records="
                      + std::to_string(count - recorded_losses_)
                      + " outcome=ok";
  const auto now = now_();
  if (store_->append(audit_class::events,
                     storage::format_audit_record({now, false, fields}), now))
    recorded_losses_ = count;
}

void audit_queue::write_queued(bool syncs_all) {
  std::vector<entry> batch;
  {
    const std::lock_guard lock{mutex_};
    batch.swap(entries_);
    bytes_ = 0;
  }
  for (const auto kind :
       {audit_class::grants, audit_class::events, audit_class::routine})
    write_requests(batch, kind);
  write_results(batch);
  if (syncs_all)
    record_losses();
  std::erase_if(batch, [](const entry& record) {
    return !record.kind || record.receipt->file.empty()
           || record.receipt->kind < audit_kind::login;
  });
  if (batch.empty() && !syncs_all)
    return;
  const auto count = std::exchange(unsynced_, 0);
  if (const auto synced = store_->sync(); !synced)
    return lose(count, synced.error());
  for (const auto& record : batch)
    record.receipt->is_synced = true;
}

} // namespace caucus
