namespace Keelson.Objects.Schemas;

/// <summary>How the items of a list are told apart: x-kubernetes-list-type.</summary>
internal enum ListType
{
    /// <summary>Not at all: the list is one value.</summary>
    Atomic,

    /// <summary>By their values.</summary>
    Set,

    /// <summary>By some of their fields.</summary>
    Map,
}
