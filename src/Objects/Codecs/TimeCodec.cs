using Keelson.Objects.Json;
using Keelson.Objects.Protobuf;

namespace Keelson.Objects.Codecs;

/// <summary>
/// Whole seconds, as meta/v1's Time (apimachinery, meta/v1/time.go and time_proto.go). Null is Go's zero time.
/// </summary>
internal static class TimeCodec
{
    public static DateTimeOffset? ReadJson(ref JsonObjectReader json) => json.Time();

    public static void WriteJson(JsonWriter json, DateTimeOffset? value)
    {
        if (value is { UtcTicks: > 0 } time)
        {
            json.Time(time, withMicroseconds: false);
            return;
        }

        json.Null();
    }

    public static DateTimeOffset? ReadProto(ref ProtoObjectReader proto) => TimestampCodec.Read(proto.Message());

    public static void WriteProto(ProtoBuffer proto, int field, DateTimeOffset? value) =>
        TimestampCodec.Write(proto, field, value, nanoseconds: 0);

    /// <summary>What is left of a time in JSON.</summary>
    public static DateTimeOffset? Normalize(DateTimeOffset? value) =>
        TimestampCodec.Truncate(value, TimeSpan.TicksPerSecond);
}
