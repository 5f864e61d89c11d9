namespace Keelson.Objects.Patches;

/// <summary>The patch cannot be applied; the message is Kubernetes'.</summary>
internal sealed class PatchException(PatchError error, string message) : Exception(message)
{
    public PatchError Error => error;
}
