using System.Runtime.Versioning;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store;
using Keelson.Store.Collections;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Goal: every local time comes back. Method: the tests change the time zone of the process.</summary>
[NonParallelizable]
[UnsupportedOSPlatform("windows")]
public sealed partial class LocalTimeTests
{
    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");

    [TearDown]
    public void RestoreZone() => SetZone(_zone);

    [Test]
    public void Time_OfAnyClockReading_ComesBack(
        [Values("Europe/Berlin", "America/New_York")] string zone,
        [Values("0001-01-01", "9999-12-31T23:59:59.9999999", "2030-03-31T02:30", "2030-03-10T02:30")] string clock)
    {
        SetZone(zone);
        var time = DateTime.SpecifyKind(DateTime.Parse(clock, CultureInfo.InvariantCulture), DateTimeKind.Local);
        var reflected = JsonSerializerOptions.Default.GetTypeInfo<Times>();
        foreach (JsonTypeInfo<Times> contract in new[] { reflected, TimeJson.Default.Times })
        {
            JsonValueSerializer<Times> serializer = JsonValueSerializer<Times>.For(contract);
            var value = new Times(time, time, new() { [time] = 1 });
            Bytes json = serializer.Serialize(value);
            Times copy = serializer.Deserialize(json);
            DateTime[] times = [copy.Plain, copy.Optional!.Value, copy.Keys.Keys.Single()];
            Assert.That(times.Select(static each => (each, each.Kind)), Is.All.EqualTo((time, DateTimeKind.Local)));
            Assert.That($"{json}", Is.EqualTo(JsonSerializer.Serialize(value, contract)));
        }
    }

    [TestCase("2030-10-27T02:30:00+02:00", "2030-10-27T00:30:00.0000000Z", Description = "a repeated hour")]
    [TestCase("2030-10-27T02:30:00+01:00", "2030-10-27T01:30:00.0000000Z", Description = "its repetition")]
    [TestCase("2030-03-31T02:30:00-05:00", "2030-03-31T07:30:00.0000000Z", Description = "from another zone")]
    [TestCase("0001-01-01T00:00:00\\u002B09:00", "0001-01-01T00:00:00.0000000Z", Description = "the same, and first")]
    public void Time_ThatIsStored_KeepsItsInstant(string stored, string utc)
    {
        SetZone("Europe/Berlin");
        DateTime time = JsonValueSerializer<DateTime>.For(TimeJson.Default.DateTime).Deserialize($"\"{stored}\"");
        Assert.That($"{time.ToUniversalTime():O}", Is.EqualTo(utc));
    }

    [TestCase("1")]
    [TestCase("null")]
    [TestCase("\"2030-13-01T00:00:00+01:00\"")]
    [TestCase("\"2030-01-01T00:00:00+99:00\"")]
    public void Json_ThatIsNoTime_IsRefused(string json) => Assert.That(
        () => JsonValueSerializer<DateTime>.For(TimeJson.Default.DateTime).Deserialize(json),
        Throws.InstanceOf<JsonException>());

    private static void SetZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }

    internal sealed record Times(DateTime Plain, DateTime? Optional, Dictionary<DateTime, int> Keys);

    [JsonSerializable(typeof(Times))]
    internal sealed partial class TimeJson : JsonSerializerContext;
}
