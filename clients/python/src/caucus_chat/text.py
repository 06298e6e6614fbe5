"""Makes every character of an approval request visible. The server and the JavaScript SDK have the same function."""

import json
import re
import unicodedata

_IGNORABLE_NAME = re.compile("VARIATION SELECTOR|GRAPHEME JOINER|KHMER VOWEL INHERENT|HANGUL.* FILLER")
"""`unicodedata` lacks the property Default_Ignorable_Code_Point. These are its members outside the category C."""
_BLANK_SHAPES = "\u2800\ufffc\U0001d159\U00013441\U00013442"
"""Characters that look empty, although no Unicode property says so, such as the blank braille pattern."""


def _show_character(text: str, at: int) -> str:
    character = text[at]
    if character == " ":
        return "␣" if at in (0, len(text) - 1) or " " in (text[at - 1], text[at + 1]) else " "
    if character == "\n":
        return "⏎"
    imitates_notation = character in "⏎␣" or text.startswith("<U+", at)
    may_be_invisible = (
        unicodedata.category(character)[0] in "CZ"
        or character in _BLANK_SHAPES
        or _IGNORABLE_NAME.search(unicodedata.name(character, ""))
    )
    return f"<U+{ord(character):04X}>" if imitates_notation or may_be_invisible else character


def visible_text(value: object) -> str:
    """Returns one line that shows every character. Use it to display approval requests, and to print untrusted text.

    A line break becomes ⏎, a space that could be overlooked ␣, and an invisible character its code, such as <U+202E>.
    None gives "", and other values are shown as JSON.
    """
    if not isinstance(value, str):
        value = "" if value is None else json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return "".join(_show_character(value, at) for at in range(len(value)))
