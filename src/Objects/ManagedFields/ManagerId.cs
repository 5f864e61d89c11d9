using Keelson.Objects.MetaV1;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// Tells the entries of managedFields apart (apimachinery, util/managedfields/internal/managedfields.go).
/// </summary>
/// <param name="Manager">As the client named itself.</param>
/// <param name="Subresource">Empty for the whole object.</param>
/// <param name="UpdatedVersion">The apiVersion of ordinary writes; null for an apply, whatever its version.</param>
internal readonly record struct ManagerId(string Manager, string Subresource, string? UpdatedVersion)
{
    public bool Applies => UpdatedVersion is null;

    public static ManagerId Of(ManagedFieldsEntry entry) =>
        new(entry.Manager, entry.Subresource, entry.Operation == "Apply" ? null : entry.ApiVersion);

    /// <summary>The manager's name as it appears in apply conflicts.</summary>
    public override string ToString() => GoStrings.Quote(Manager)
        + (Subresource.Length > 0 ? $" with subresource {GoStrings.Quote(Subresource)}" : "")
        + (Applies ? "" : $" using {UpdatedVersion}");
}
