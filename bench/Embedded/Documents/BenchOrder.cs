using System.Text.Json.Serialization;

namespace Keelson.Bench.Embedded.Documents;

/// <summary>A document of about 220 bytes of JSON.</summary>
/// <param name="Number">Unique, and in another order than the IDs.</param>
/// <param name="Placed">In seconds.</param>
internal sealed record BenchOrder(string Id, string Number, string Customer, long Placed, string Note)
{
    /// <summary>Each customer has this many orders, which lie far apart in the store.</summary>
    public const int PerCustomer = 50;

    private const int NoteBytes = 60;

    public static BenchOrder Of(int order, int customers)
    {
        byte[] note = new byte[NoteBytes];
        Random.Shared.NextBytes(note);
        return new(
            $"{order:D9}", NumberOf(order), CustomerOf(order % customers), order, Convert.ToHexString(note));
    }

    /// <summary>An odd factor maps the numbers to themselves, in a scattered order.</summary>
    public static string NumberOf(int order) => $"N{unchecked((uint)order * 2654435761):D10}";

    public static string CustomerOf(int customer) => $"customer-{customer:D7}";
}

[JsonSerializable(typeof(BenchOrder))]
internal sealed partial class BenchOrderJson : JsonSerializerContext;
