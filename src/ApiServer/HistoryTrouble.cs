namespace Keelson.ApiServer;

/// <summary>Why the change log keeps less than it was asked to.</summary>
/// <param name="Text">What is wrong.</param>
/// <param name="Advice">What to do.</param>
public sealed record HistoryTrouble(string Text, string Advice);
