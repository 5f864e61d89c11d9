namespace Keelson.Objects.Patches;

/// <summary>The patch cannot be applied; the message is Kubernetes'.</summary>
internal sealed class PatchException(PatchError error, string message) : Exception(message)
{
    public PatchError Error => error;

    /// <summary>A "test" of a JSON patch has found another value.</summary>
    public bool IsFailedTest { get; init; }
}
