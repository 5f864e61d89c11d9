namespace Keelson.NodeAgent.Logs;

/// <summary>A line of a container's log, as runtimes write them.</summary>
/// <remarks>
/// <code>
/// 2026-03-01T12:00:00.123456789Z stdout F some text
/// 2026-03-01T12:00:00.123456790Z stderr P the beginning of a longer line
/// </code>
/// </remarks>
internal readonly ref struct LogLine
{
    private const int SecondsLength = 19;

    /// <summary>With nanoseconds, which a DateTimeOffset does not have.</summary>
    public ReadOnlySpan<byte> Time { get; private init; }

    /// <summary>The time without its last digits.</summary>
    public DateTimeOffset At { get; private init; }

    /// <summary>The text with the line's end, unless more of the line follows.</summary>
    public ReadOnlySpan<byte> Text { get; private init; }

    /// <summary>False for anything else.</summary>
    /// <param name="bytes">A whole line, with its end if it has one.</param>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out LogLine line)
    {
        line = default;
        int time = bytes.IndexOf((byte)' ');
        int stream = time < 0 ? -1 : bytes[(time + 1)..].IndexOf((byte)' ');
        int tag = stream < 0 ? -1 : bytes[(time + stream + 2)..].IndexOf((byte)' ');
        if (tag < 1 || !TryReadTime(bytes[..time], out DateTimeOffset at))
        {
            return false;
        }

        ReadOnlySpan<byte> text = bytes[(time + stream + tag + 3)..];
        bool isPartial = bytes[time + stream + 2] == (byte)'P';
        line = new LogLine { Time = bytes[..time], At = at, Text = isPartial ? text.TrimEnd((byte)'\n') : text };
        return true;
    }

    private static bool TryReadTime(ReadOnlySpan<byte> text, out DateTimeOffset time)
    {
        time = default;
        // The fraction has up to nine digits; the zone is Z or an offset.
        return text.Length > SecondsLength && DateTimeOffset.TryParse(
            System.Text.Encoding.ASCII.GetString(text), CultureInfo.InvariantCulture, out time);
    }
}
