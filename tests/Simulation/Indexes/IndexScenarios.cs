using Keelson.Store;

namespace Keelson.Simulation.Indexes;

/// <summary>Goal: the rare orders of events that have once made an index wrong no longer do.</summary>
public sealed class IndexScenarios
{
    private const string Prefix = "shop/parts/";

    [Test]
    public void Restore_AfterWhichAnotherIndexGetsTheNumber_IsNoticed() => IndexRun.Play(static async run =>
    {
        await WriteAsync(Open(run), "1", new Box(1, 2));
        StoreCollection<Box> boxes = Open(run);
        await boxes.AddIndex("area", static box => box.Width * box.Height).BuildAsync();
        long backup = run.Timeline.Revision;
        var byWidth = boxes.AddIndex("width", static box => box.Width);
        await byWidth.BuildAsync();

        run.Restore(backup, reusesRevisions: false);
        var byHeight = Open(run).AddIndex("height", static box => box.Height);
        await byHeight.BuildAsync();
        await WriteAsync(boxes, "2", new Box(1, 2));

        Assert.That(await byWidth.EqualTo(1).CountAsync(), Is.EqualTo(2));
        Assert.That(await byHeight.EqualTo(2).CountAsync(), Is.EqualTo(2));
    });

    [Test]
    public void Restore_AfterWhichTheStoreIsAtTheCheckedRevisionAgain_IsNoticed() => IndexRun.Play(static async run =>
    {
        StoreCollection<Box> boxes = Open(run);
        var byWidth = boxes.AddIndex("width", static box => box.Width);
        await byWidth.BuildAsync();
        long backup = run.Timeline.Revision;
        await WriteAsync(boxes, "1", new Box(1, 1));
        await byWidth.CountAsync();

        run.Restore(backup, reusesRevisions: true);
        await WriteAsync(Open(run), "2", new Box(2, 2));

        Assert.That(await byWidth.CountAsync(), Is.EqualTo(1));
    });

    [Test]
    public void Restore_WhoseFirstCheckFails_IsNotForgotten([Range(1, 3)] int lostRequest) => IndexRun.Play(async run =>
    {
        var link = new ProgramLink(run);
        var byWidth = link.GetCollection<Box>(Prefix).AddIndex("width", static box => box.Width);
        await byWidth.BuildAsync();
        await WriteAsync(Open(run), "1", new Box(1, 1));
        long backup = run.Timeline.Revision;
        await byWidth.BuildAsync();
        await byWidth.CountAsync();

        run.Restore(backup, reusesRevisions: false);
        await WriteAsync(Open(run), "2", new Box(2, 2));
        int requests = 0;
        link.Arriving = () => ++requests == lostRequest ? throw new IOException("lost") : Task.CompletedTask;
        Assert.That(await VirtualThread.CatchAsync(byWidth.CountAsync().AsTask()), Is.TypeOf<IOException>());

        Assert.That(await byWidth.CountAsync(), Is.EqualTo(2));
    });

    /// <summary>The other version's write keeps the item's key in its own index.</summary>
    [Test]
    public void Range_IntoWhichAnotherVersionWrites_Conflicts([Range(1, 8)] int request) => IndexRun.Play(async run =>
    {
        var link = new ProgramLink(run);
        (StoreCollection<Box> boxes, StoreCollection<Box> other) = (link.GetCollection<Box>(Prefix), Open(run));
        var bySize = boxes.AddIndex("size", static box => box.Width);
        await other.AddIndex("size", static box => box.Height).BuildAsync();
        await WriteAsync(other, "1", new Box(1, 1));
        await bySize.BuildAsync();

        int requests = 0;
        link.Arriving = () => ++requests == request ? WriteAsync(other, "1", new Box(5, 1)) : Task.CompletedTask;
        async Task CountAsync(CollectionTransaction tx) =>
            tx.Put(boxes, "seen", new Box(0, (int)await tx.CountAsync(bySize.EqualTo(5))));

        // The second attempt conflicts with its own repair of the item.
        await link.TransactAsync(CountAsync, attempts: 3);

        link.Arriving = null;
        CollectionItem<Box> moved = (await other.FindAsync("1"))!, seen = (await other.FindAsync("seen"))!;
        bool wasInRange = moved.Value.Width == 5 && moved.ModRevision < seen.ModRevision;
        Assert.That(seen.Value.Height, Is.EqualTo(wasInRange ? 1 : 0));
    });

    [Test]
    public void UniqueIndex_BesideABusyVersion_GetsItsTurn([Values] bool isTransaction) => IndexRun.Play(async run =>
    {
        var link = new ProgramLink(run);
        (StoreCollection<Box> boxes, StoreCollection<Box> other) = (link.GetCollection<Box>(Prefix), Open(run));
        var bySize = boxes.AddIndex("size", static box => box.Width, isUnique: true);
        await other.AddIndex("size", static box => box.Width + 0L, isUnique: true).BuildAsync();
        await bySize.BuildAsync();
        (bool hasEnded, int written) = (false, 0);
        async Task KeepWritingAsync(int writer)
        {
            while (!hasEnded && written++ < 2000)
            {
                await WriteAsync(other, $"{writer}", new Box(writer, written));
            }
        }

        Task busy = Task.WhenAll(Enumerable.Range(1, 16).Select(KeepWritingAsync));
        async Task CountAsync(CollectionTransaction tx) =>
            tx.Put(boxes, "new", new Box(0, (int)await tx.CountAsync(bySize.EqualTo(0))));

        await (isTransaction ? link.TransactAsync(CountAsync).AsTask() : WriteAsync(boxes, "new", new Box(0, 0)));
        hasEnded = true;
        await busy;

        Assert.That(written, Is.LessThan(1000));
    });

    private static StoreCollection<Box> Open(IndexRun run) => new ProgramLink(run).GetCollection<Box>(Prefix);

    private static async Task WriteAsync(StoreCollection<Box> boxes, string name, Box box) =>
        await boxes.ChangeAsync(name, _ => box);

    private sealed record Box(int Width, int Height);
}
