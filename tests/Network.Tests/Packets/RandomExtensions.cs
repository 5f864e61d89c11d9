namespace Keelson.Network.Tests.Packets;

/// <summary>Choices for clusters made by chance.</summary>
internal static class RandomExtensions
{
    extension(Random random)
    {
        public bool OneIn(int count) => random.Next(count) == 0;

        public T OneOf<T>(params T[] all) => all[random.Next(all.Length)];

        public List<T> UpTo<T>(int most, Func<int, T> make) =>
            [.. Enumerable.Range(0, random.Next(most + 1)).Select(make)];
    }
}
