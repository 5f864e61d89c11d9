using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: one flow keeps few threads busy, and a step that waits holds up no other.</summary>
public sealed class FlowTurnsTests
{
    [Test]
    public async Task Turns_BeyondTheLimit_AreGivenInOrder()
    {
        var turns = new FlowTurns(2);
        Task<FlowTurn>[] all = [.. Enumerable.Range(0, 4).Select(_ => turns.TakeAsync().AsTask())];
        Assert.That(all.Count(static item => item.IsCompleted), Is.EqualTo(2));
        (await all[1]).Dispose();
        Assert.That((all[2].IsCompleted, all[3].IsCompleted), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task Requests_BehindManyWatches_AlternateWithTheirEvents()
    {
        var turns = new FlowTurns(1);
        FlowTurn running = await turns.TakeAsync();
        List<(char Kind, Task<FlowTurn> Turn)> waiting =
        [
            .. Enumerable.Range(0, 5).Select(_ => ('e', turns.TakeForEventsAsync().AsTask())),
            .. Enumerable.Range(0, 3).Select(_ => ('r', turns.TakeAsync().AsTask())),
        ];
        string order = "";
        while (waiting.Count > 0)
        {
            running.Dispose();
            (char kind, Task<FlowTurn> turn) = waiting.Single(static step => step.Turn.IsCompleted);
            waiting.Remove((kind, turn));
            (order, running) = (order + kind, await turn);
        }

        Assert.That(order, Is.EqualTo("rerereee"));
    }

    [Test]
    public async Task Caller_ThatResumes_HasTheTurnUntilItWaitsAgain()
    {
        var turns = new FlowTurns(1);
        var store = new TaskCompletionSource();
        Task<FlowTurn>? other = null;
        bool wasFree = true;
        async Task WriteAsync()
        {
            await turns.ResumeAsync();
            other = turns.TakeAsync().AsTask();
            wasFree = other.IsCompleted;
            await store.Task;
        }

        Task write = WriteAsync();
        Assert.That((wasFree, other?.IsCompleted, write.IsCompleted), Is.EqualTo((false, (bool?)true, false)));
        store.SetResult();
        await write;
    }

    [Test]
    public async Task Step_ThatWaitsOrThrows_HasGivenItsTurnBack()
    {
        var turns = new FlowTurns(1);
        var store = new TaskCompletionSource<int>();
        Task<int> waiting = turns.RunAsync(store, static store => new ValueTask<int>(store.Task)).AsTask();
        Task<int> broken = turns.RunAsync<int, int>(0, static _ => throw new IOException()).AsTask();
        Task<int> next = turns.RunAsync(7, ValueTask.FromResult).AsTask();
        Assert.That((waiting.IsCompleted, broken.IsFaulted, next.IsCompleted), Is.EqualTo((false, true, true)));
        store.SetResult(1);
        Assert.That(await waiting, Is.EqualTo(1));
    }
}
