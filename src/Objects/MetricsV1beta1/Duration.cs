using Keelson.Objects.Json;

namespace Keelson.Objects.MetricsV1beta1;

/// <remarks>
/// In JSON it is a text as Go writes it.
/// </remarks>
public sealed partial class Duration
{
    public TimeSpan ToTimeSpan() => TimeSpan.FromTicks(Nanoseconds / TimeSpan.NanosecondsPerTick);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{ToTimeSpan().TotalSeconds:0.#######}s");

    internal static Duration ReadJson(ref JsonObjectReader json) => json.IsNull ? new Duration()
        : GoDuration.FaultOf(json.Text(), out TimeSpan length) is { } error
            ? throw new ObjectFormatException($"time: {error}", json.Offset)
        : new Duration { Nanoseconds = length.Ticks * TimeSpan.NanosecondsPerTick };

    internal static void WriteJson(JsonWriter json, Duration value) => json.Text(value.ToString());
}
