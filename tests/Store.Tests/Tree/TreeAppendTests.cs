using Keelson.Base.Identity;

namespace Keelson.Store.Tests.Tree;

public sealed class TreeAppendTests
{
    /// <summary>The runs meet existing keys, other prefixes and the separators that cuts have left behind.</summary>
    [Test]
    public void AscendingRuns_AmongOtherEdits_EqualModel([Range(1, 12)] int seed)
    {
        using var bench = new TreeBench(96 + (seed % 4 * 100));
        var random = new Random(seed);
        int number = 0;
        for (int edit = 1; edit <= 800; edit++)
        {
            number = random.Next(40) == 0 ? random.Next(1200) : number + random.Next(6);
            // With even revisions, the bench inserts at the position that it has found.
            bench.InsertVersion(Key(number), new ChangeRevision(2 * edit, 0), [1, 2], live: random.Next(10) > 0);
            switch (random.Next(50))
            {
                case 0:
                    bench.Cut(Key(number + random.Next(3)), Key(number + 3 + random.Next(100)));
                    break;
                case 1:
                    bench.Remove(bench.Model.At(random.Next(bench.Model.Count))!);
                    break;
                case 2:
                    // A search moves the path and leaves the root as it is.
                    bench.Tree.PrepareInsert(Key(random.Next(number + 1)));
                    break;
                case 3:
                    bench.Check();
                    bench.Pages.Freeze();
                    break;
            }
        }

        bench.Check();
    }

    private static byte[] Key(int number) => [7, (byte)(number / 256), (byte)(number % 256)];
}
