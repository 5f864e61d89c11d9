using Keelson.Simulation.Model;

namespace Keelson.Chaos.Histories;

/// <summary>An acknowledged put of a key that is written only once.</summary>
/// <param name="Generation">Of the member that acknowledged it; null if that changed during the call.</param>
/// <param name="Volume">That member's data, which has the write until an operator destroys it.</param>
internal sealed record LedgerEntry(Call Call, string? Generation, Guid Volume)
{
    public string Key => ((Operation.Put)Call.Request).Key;
}
