namespace Keelson.ApiServer.FlowControl;

/// <summary>A slot that a request holds while it is processed.</summary>
/// <param name="IsRefused">No slot was free.</param>
/// <param name="Slots">Where the slot is returned; null if none was taken.</param>
internal readonly record struct InFlightSlot(bool IsRefused, InFlightSlots? Slots) : IDisposable
{
    public void Dispose() => Slots?.Release();
}
