namespace Keelson.ApiServer.Requests;

/// <summary>One of a flow's slots for running on a thread, held until it is disposed of.</summary>
/// <param name="Turns">Null if the flow is not limited.</param>
internal readonly record struct FlowTurn(FlowTurns? Turns) : IDisposable
{
    public void Dispose() => Turns?.Release();
}
