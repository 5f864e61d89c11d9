using System.Buffers;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace Keelson.ApiServer.Transport;

/// <summary>
/// Rewrites the links of an HTML page while it passes, and no other byte. The states are those of HTML's tokenizer
/// that tell attributes from text; the attributes are upstream's (apimachinery, pkg/util/proxy/transport.go).
/// </summary>
internal sealed class HtmlLinks(Func<string, string> rewrite)
{
    /// <summary>Longer values, such as embedded pictures, pass as they are.</summary>
    private const int LinkBytesMax = 8 * 1024;

    /// <summary>Longer than all names that matter.</summary>
    private const int NameLengthMax = 16;

    private readonly List<byte> _link = [];
    private ScanState _state;
    private string _tag = "";
    private string _attribute = "";
    private bool _isLink;

    /// <summary>What ends the value; 0 if it has no quotes.</summary>
    private char _quote;

    /// <summary>The terminator of the skipped section, and how much of it has been matched.</summary>
    private (string Text, int Matched) _end;

    private enum ScanState
    {
        Text,
        TagName,
        BetweenAttributes,
        AttributeName,
        AfterAttributeName,
        BeforeValue,
        Value,
        Skipped,
    }

    /// <summary>Buffers only a link that is still incomplete.</summary>
    public void Write(ReadOnlySpan<byte> piece, IBufferWriter<byte> output)
    {
        int written = 0;
        for (int index = 0; index < piece.Length; index++)
        {
            char next = piece[index] is >= (byte)'A' and <= (byte)'Z' ? (char)(piece[index] + 32) : (char)piece[index];
            bool isOpeningQuote = _state == ScanState.BeforeValue && next is ('"' or '\'');
            _state = After(next);
            if (_state == ScanState.Value && _isLink && !isOpeningQuote)
            {
                output.Write(piece[written..index]);
                written = index + 1;
                _link.Add(piece[index]);
                if (_link.Count > LinkBytesMax)
                {
                    _isLink = false;
                    Finish(output);
                }
            }
            else if (_link.Count > 0)
            {
                WriteLink(output);
            }
        }

        output.Write(piece[written..]);
    }

    /// <summary>Writes the buffered bytes unchanged.</summary>
    public void Finish(IBufferWriter<byte> output)
    {
        output.Write(CollectionsMarshal.AsSpan(_link));
        _link.Clear();
    }

    private static bool IsSpace(char next) => next is ' ' or '\t' or '\n' or '\f' or '\r';

    private static string Extend(string name, char next) => name.Length < NameLengthMax ? name + next : name;

    private static bool IsLink(string tag, string attribute) => attribute switch
    {
        "href" => tag is "a" or "area" or "base" or "link",
        "src" => tag is "audio" or "embed" or "frame" or "iframe" or "img" or "input" or "script" or "source"
            or "video",
        "cite" => tag is "blockquote" or "del" or "ins" or "q",
        "longdesc" => tag is "frame" or "iframe" or "img",
        "usemap" => tag is "img" or "input" or "object",
        "formaction" => tag is "button" or "input",
        "codebase" => tag is "applet" or "object",
        _ => (tag, attribute) is ("body", "background") or ("command", "icon") or ("form", "action")
            or ("head", "profile") or ("html", "manifest") or ("object", "classid" or "data") or ("video", "poster"),
    };

    private void WriteLink(IBufferWriter<byte> output)
    {
        string link = WebUtility.HtmlDecode(Encoding.UTF8.GetString(CollectionsMarshal.AsSpan(_link)));
        string rewritten = rewrite(link);
        if (rewritten != link)
        {
            _link.Clear();
            _link.AddRange(Encoding.UTF8.GetBytes(WebUtility.HtmlEncode(rewritten)));
        }

        Finish(output);
    }

    private ScanState After(char next) => _state switch
    {
        ScanState.Text => next == '<' ? BeginTag() : ScanState.Text,
        ScanState.Skipped => AfterSkipped(next),
        ScanState.Value when _quote != 0 => next == _quote ? ScanState.BetweenAttributes : ScanState.Value,
        ScanState.TagName when _tag.Length == 0 && next is not ((>= 'a' and <= 'z') or '!') =>
            next == '<' ? ScanState.TagName : ScanState.Text,
        _ when next == '>' => EndTag(),
        ScanState.TagName => AfterTagName(next),
        ScanState.Value => IsSpace(next) ? ScanState.BetweenAttributes : ScanState.Value,
        ScanState.BeforeValue => IsSpace(next) ? ScanState.BeforeValue : BeginValue(next),
        _ => AfterAttributeName(next),
    };

    private ScanState BeginTag()
    {
        _tag = "";
        return ScanState.TagName;
    }

    private ScanState AfterTagName(char next)
    {
        if (IsSpace(next) || next == '/')
        {
            return ScanState.BetweenAttributes;
        }

        _tag = Extend(_tag, next);
        return _tag == "!--" ? SkipTo("-->") : ScanState.TagName;
    }

    private ScanState AfterAttributeName(char next)
    {
        if (next == '/' || IsSpace(next))
        {
            return next == '/' || _state == ScanState.BetweenAttributes
                ? ScanState.BetweenAttributes
                : ScanState.AfterAttributeName;
        }

        if (next == '=' && _state != ScanState.BetweenAttributes)
        {
            return ScanState.BeforeValue;
        }

        _attribute = Extend(_state == ScanState.AttributeName ? _attribute : "", next);
        return ScanState.AttributeName;
    }

    private ScanState BeginValue(char next)
    {
        _quote = next is '"' or '\'' ? next : '\0';
        _isLink = IsLink(_tag, _attribute);
        return ScanState.Value;
    }

    /// <summary>Within these elements, what looks like a tag is text.</summary>
    private ScanState EndTag() =>
        _tag is "iframe" or "noembed" or "noframes" or "script" or "style" or "textarea" or "title" or "xmp"
            ? SkipTo($"</{_tag}")
            : ScanState.Text;

    private ScanState SkipTo(string end)
    {
        _end = (end, 0);
        return ScanState.Skipped;
    }

    private ScanState AfterSkipped(char next)
    {
        _end.Matched = next == _end.Text[_end.Matched] ? _end.Matched + 1
            // A comment may end with more than two dashes.
            : next == '-' && _end is ("-->", 2) ? 2
            : next == _end.Text[0] ? 1
            : 0;
        return _end.Matched == _end.Text.Length ? ScanState.Text : ScanState.Skipped;
    }
}
