using Keelson.Base.Identity;
using Keelson.Simulation.OneNode;
using Keelson.StoreServer.Peers;

namespace Keelson.Simulation.Histories;

/// <summary>The peer port of a process.</summary>
internal sealed class SimulatedListener(
    HistoryMachine machine, SimulatedProcess process, PeerOptions own, IPeerEvents events) : IPeerListener
{
    public HistoryMachine Machine => machine;

    public SimulatedProcess Process => process;

    public PeerOptions Own => own;

    public IPeerEvents Events => events;

    public bool IsOpen => machine.Listener == this;

    /// <summary>Raised with the member whose connections end, or with null if all do.</summary>
    public event Action<MemberId?>? Closing;

    public void Disconnect(MemberId member) => Closing?.Invoke(member);

    public void Close()
    {
        if (IsOpen)
        {
            machine.Listener = null;
            Closing?.Invoke(null);
        }
    }

    public ValueTask DisposeAsync()
    {
        Close();
        return ValueTask.CompletedTask;
    }
}
