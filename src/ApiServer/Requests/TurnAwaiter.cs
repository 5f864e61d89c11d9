using System.Runtime.CompilerServices;

namespace Keelson.ApiServer.Requests;

/// <summary>Resumes its caller in one of a flow's turns.</summary>
internal readonly record struct TurnAwaiter(FlowTurns Turns) : INotifyCompletion
{
    public bool IsCompleted => Turns == FlowTurns.Unlimited;

    public TurnAwaiter GetAwaiter() => this;

    public void GetResult() => Invariant.Require(Turns is not null);

    public void OnCompleted(Action continuation) => _ = RunAsync(continuation);

    private async Task RunAsync(Action continuation)
    {
        using FlowTurn turn = await Turns.TakeAsync();
        continuation();
    }
}
