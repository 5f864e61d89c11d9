using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Codecs;

/// <summary>Seconds since 1970 and nanoseconds, as meta/v1's Timestamp; an empty message is Go's zero time.</summary>
internal static class TimestampCodec
{
    private const int SecondsField = 1;
    private const int NanosecondsField = 2;

    public static DateTimeOffset? Read(ProtoObjectReader message)
    {
        long? seconds = null;
        long nanoseconds = 0;
        while (message.Next())
        {
            switch (message.Field)
            {
                case SecondsField:
                    seconds = message.Int64();
                    break;
                case NanosecondsField:
                    nanoseconds = message.Int32();
                    break;
                default:
                    message.Skip();
                    break;
            }
        }

        return seconds is { } known ? ToTime(known, nanoseconds) : null;
    }

    public static void Write(ProtoBuffer proto, int field, DateTimeOffset? value, int nanoseconds)
    {
        int mark = proto.BeginMessage(field);
        if (value is { UtcTicks: > 0 } time)
        {
            proto.Varint(SecondsField, unchecked((ulong)time.ToUnixTimeSeconds()));
            proto.Varint(NanosecondsField, (ulong)nanoseconds);
        }

        proto.EndMessage(mark);
    }

    /// <summary>A time in UTC and in whole units; null for Go's zero time.</summary>
    public static DateTimeOffset? Truncate(DateTimeOffset? value, long unitTicks) =>
        value is { UtcTicks: > 0 and var ticks } ? new(ticks - (ticks % unitTicks), TimeSpan.Zero) : null;

    private static DateTimeOffset ToTime(long seconds, long nanoseconds)
    {
        bool isKnown = seconds >= DateTimeOffset.MinValue.ToUnixTimeSeconds()
            && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            && nanoseconds is >= 0 and < 1_000_000_000;
        return isKnown
            ? DateTimeOffset.FromUnixTimeSeconds(seconds).AddTicks(nanoseconds / TimeSpan.NanosecondsPerTick)
            : throw new ObjectFormatException($"the Unix time {seconds}, which is out of range");
    }
}
