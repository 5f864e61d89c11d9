using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Codecs;

/// <summary>
/// Microseconds, as meta/v1's MicroTime (apimachinery, meta/v1/micro_time.go and micro_time_proto.go).
/// </summary>
internal static class MicroTimeCodec
{
    private const int NanosecondsPerMicrosecond = 1000;

    public static DateTimeOffset? ReadJson(ref JsonObjectReader json) => json.Time(needsMicroseconds: true);

    public static void WriteJson(JsonWriter json, DateTimeOffset? value)
    {
        if (value is { UtcTicks: > 0 } time)
        {
            json.Time(time, withMicroseconds: true);
            return;
        }

        json.Null();
    }

    public static DateTimeOffset? ReadProto(ref ProtoObjectReader proto) => TimestampCodec.Read(proto.Message());

    public static void WriteProto(ProtoBuffer proto, int field, DateTimeOffset? value)
    {
        long ticks = value?.UtcTicks % TimeSpan.TicksPerSecond ?? 0;
        TimestampCodec.Write(
            proto, field, value, (int)(ticks / TimeSpan.TicksPerMicrosecond) * NanosecondsPerMicrosecond);
    }

    /// <summary>What is left of a time in JSON.</summary>
    public static DateTimeOffset? Normalize(DateTimeOffset? value) =>
        TimestampCodec.Truncate(value, TimeSpan.TicksPerMicrosecond);
}
