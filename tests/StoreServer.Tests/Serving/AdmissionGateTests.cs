using Keelson.Rpc.Server;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

internal sealed class AdmissionGateTests
{
    private static readonly CancellationToken Patient = CancellationToken.None;
    private static readonly ResponseSize Half = new(512 << 20, IsExact: true);
    private static readonly ResponseSize Page = new(1 << 20, IsExact: true);

    [Test]
    public async Task Enter_SharesWithinTheCapacity_RunTogether_AndTheNextWaitsForRoom()
    {
        var gate = new AdmissionGate(capacity: 10, waitingMax: 5);
        IDisposable? first = await gate.EnterAsync(6, Patient);
        IDisposable? second = await gate.EnterAsync(4, Patient);
        Task<IDisposable?> third = gate.EnterAsync(5, Patient).AsTask();
        second!.Dispose();
        Assert.That(third.IsCompleted, Is.False, "four of the requested five units are free");
        first!.Dispose();
        Assert.That(await third, Is.Not.Null);
    }

    [Test]
    public async Task Enter_BehindOneThatWaits_DoesNotOvertake()
    {
        var gate = new AdmissionGate(capacity: 10, waitingMax: 5);
        IDisposable? running = await gate.EnterAsync(8, Patient);
        Task<IDisposable?> large = gate.EnterAsync(10, Patient).AsTask();
        Task<IDisposable?> small = gate.EnterAsync(1, Patient).AsTask();
        Assert.That(small.IsCompleted, Is.False);
        running!.Dispose();
        (await large)!.Dispose();
        Assert.That(await small, Is.Not.Null);
    }

    [Test]
    public async Task Enter_ShareAboveTheCapacity_RunsAlone()
    {
        var gate = new AdmissionGate(capacity: 10, waitingMax: 5);
        using (await gate.EnterAsync(long.MaxValue, Patient))
        {
            Task<IDisposable?> other = gate.EnterAsync(1, Patient).AsTask();
            Assert.That(other.IsCompleted, Is.False);
        }
    }

    [Test]
    public async Task Enter_TooManyWait_IsRefused()
    {
        var gate = new AdmissionGate(capacity: 1, waitingMax: 2);
        await gate.EnterAsync(1, Patient);
        Task<IDisposable?>[] waiting =
            [gate.EnterAsync(1, Patient).AsTask(), gate.EnterAsync(1, Patient).AsTask()];
        Assert.That(await gate.EnterAsync(1, Patient), Is.Null);
        Assert.That(waiting.Any(each => each.IsCompleted), Is.False);
    }

    [Test]
    public async Task Enter_CanceledWhileWaiting_AdmitsTheNext()
    {
        var gate = new AdmissionGate(capacity: 10, waitingMax: 5);
        using IDisposable? running = await gate.EnterAsync(6, Patient);
        using var impatient = new CancellationTokenSource();
        Task<IDisposable?> large = gate.EnterAsync(10, impatient.Token).AsTask();
        Task<IDisposable?> small = gate.EnterAsync(4, Patient).AsTask();
        await impatient.CancelAsync();
        Assert.That(async () => await large, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(await small, Is.Not.Null);
    }

    [Test]
    public async Task Share_DisposedTwice_IsReleasedOnce()
    {
        var gate = new AdmissionGate(capacity: 1, waitingMax: 5);
        IDisposable? turn = await gate.EnterAsync(1, Patient);
        turn!.Dispose();
        turn.Dispose();
        await gate.EnterAsync(1, Patient);
        Task<IDisposable?> second = gate.EnterAsync(1, Patient).AsTask();
        Assert.That(second.IsCompleted, Is.False);
    }

    [Test]
    public async Task WholeReads_FourRun_TheFifthWaits()
    {
        var gates = new ReadGates(AnswerMemory.Within(0));
        var turns = new List<IDisposable?>();
        for (int count = 0; count < 4; count++)
        {
            turns.Add(await gates.EnterWholeAsync(Patient));
        }

        Task<IDisposable?> fifth = gates.EnterWholeAsync(Patient).AsTask();
        Assert.That(fifth.IsCompleted, Is.False);
        turns[2]!.Dispose();
        Assert.That(await fifth, Is.Not.Null);
    }

    [Test]
    public async Task WideReads_AnswersOfAQuarterOfTheMemory_RunTogether()
    {
        const long memoryBytes = 12L << 30;
        var gates = new ReadGates(AnswerMemory.Within(memoryBytes));
        Assert.That(
            await gates.EnterWideAsync(Half, Patient),
            Is.Not.Null,
            "the response is counted three times, which is half the budget");
        Assert.That(await gates.EnterWideAsync(Half, Patient), Is.Not.Null);
        Task<IDisposable?> third = gates.EnterWideAsync(Page, Patient).AsTask();
        Assert.That(third.IsCompleted, Is.False);
    }

    /// <summary>The client sends the same again; reading for nobody would make it late once more.</summary>
    [Test]
    public void LargeRead_WhoseClientHasGivenUp_IsNotMade()
    {
        var reads = new AdmittedReads(store: null!, new ReadGates(AnswerMemory.Within(0)));
        var call = new LocalCall("/etcdserverpb.KV/Range", new CancellationToken(canceled: true));
        Assert.That(
            async () => await reads.ReadAsync(call, 1, read: null!, response: null!),
            Throws.InstanceOf<OperationCanceledException>());
    }
}
