using System.Text.Json;
using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>A document of some hundred bytes. Each sender has ten, however many there are.</summary>
internal sealed record Shipment(int Number, string Sender, DateTimeOffset Sent, string[] Stops, decimal Weight)
{
    public static string NameOf(int number) => $"{number * 2654435761L % (1L << 32):x8}";

    public static string SenderOf(int number) => $"Spedition Müller {number / 10}";

    public static Shipment Of(int number) => new(
        number,
        SenderOf(number),
        DateTimeOffset.UnixEpoch.AddMinutes(number),
        [.. Enumerable.Range(0, 1 + (number % 4)).Select(stop => $"depot {NameOf((number / 5) + stop)}")],
        number % 977 / 10m);

    public static KeyValuePair<Bytes, Bytes> EntryOf(int number) =>
        new($"k/{NameOf(number)}", JsonSerializer.SerializeToUtf8Bytes(Of(number)));
}
