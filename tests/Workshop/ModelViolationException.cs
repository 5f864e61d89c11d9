namespace Keelson.Workshop;

/// <summary>The collections have done what the model does not allow.</summary>
internal sealed class ModelViolationException(string message) : Exception(message);
