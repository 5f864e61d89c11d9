using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Tests.Tree;

namespace Keelson.Store.Tests.Host;

internal sealed class VisibleVersionsTests
{
    private const int Revisions = 6000;
    private const int Asked = 5000;

    [TestCase(long.MaxValue, 0.01, TestName = "Contains_AfterOneScan_KnowsEveryVersion")]
    [TestCase(8000, 0.1, TestName = "Contains_WithLittleMemory_ScansAgain")]
    [TestCase(1, 1, TestName = "Contains_WithoutMemory_IsNeverWrong")]
    public void Contains_WhileTheTreeGrows_AgreesWithTheHistory(long cacheBytes, double unansweredMax)
    {
        using var bench = new TreeBench(residentBytesMax: cacheBytes);
        var random = new Random(1);
        (ChangeRevision Change, int Key)[] history =
        [
            .. from main in Enumerable.Range(2, Revisions)
               from sub in Enumerable.Range(0, random.Next(4))
               select (new ChangeRevision(main, sub), random.Next(1 + random.Next(4000))),
        ];
        Array.ForEach(history, each => Put(each.Key, each.Change));
        HashSet<ChangeRevision> visible =
        [
            .. history.Where(each => each.Change.Main <= Asked)
                .GroupBy(each => each.Key, (_, all) => all.Last().Change),
        ];
        var scanned = new VisibleVersions(bench.Pages, new Revision(Asked));
        int unanswered = 0;

        foreach (ChangeRevision change in history.Select(static each => each.Change))
        {
            Put(random.Next(4000), new ChangeRevision(change.Main + Revisions, change.Sub));
            using EpochPin pin = bench.Epochs.Enter();
            bool? answer = scanned.Contains(bench.Tree.Root, change);
            Assert.That(answer, Is.Null.Or.EqualTo(visible.Contains(change)));
            unanswered += answer is null ? 1 : 0;
        }

        Assert.That(unanswered, Is.InRange(1, unansweredMax * history.Length));

        void Put(int key, ChangeRevision change) =>
            bench.Tree.InsertVersion(BitConverter.GetBytes(key), change, [], live: true);
    }
}
