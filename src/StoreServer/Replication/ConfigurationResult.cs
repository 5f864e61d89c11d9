using Keelson.Base.Identity;

namespace Keelson.StoreServer.Replication;

/// <summary>The result of a configuration change.</summary>
/// <param name="Index">For a committed change: its entry. States that include it show the change.</param>
internal readonly record struct ConfigurationResult(ConfigurationOutcome Outcome, LogIndex Index = default);
