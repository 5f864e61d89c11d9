namespace Keelson.Objects.Patches;

/// <summary>The reason why a patch fails.</summary>
internal enum PatchError
{
    /// <summary>The patch is invalid.</summary>
    Malformed,

    /// <summary>The patch does not fit the object's present state.</summary>
    Inapplicable,

    /// <summary>The patch exceeds a limit.</summary>
    TooLarge,

    /// <summary>Errors without a reason in Kubernetes' API: clients only get the text.</summary>
    Unnamed,
}
