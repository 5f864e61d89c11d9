using System.Globalization;
using System.Text;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>The same keys and values for every store. Values do not compress.</summary>
internal static class Sample
{
    public const int Keys = 30_000;
    public const int ManyKeys = 500_000;
    public const int BatchKeys = 100;
    public const int ValueBytes = 200;

    public static IEnumerable<Item> Items(int count) => Enumerable.Range(0, count).Select(Next);

    /// <summary>All keys, each once, in scattered order.</summary>
    public static byte[][] ShuffledKeys(int count)
    {
        byte[][] keys = [.. Enumerable.Range(0, count).Select(Key)];
        new Random(count).Shuffle(keys);
        return keys;
    }

    public static byte[] Key(int number) =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"ships/{number:D8}"));

    private static Item Next(int number)
    {
        byte[] value = new byte[ValueBytes];
        new Random(number).NextBytes(value);
        return new Item(Key(number), value);
    }
}
