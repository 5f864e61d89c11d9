using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Validation.Apiextensions;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Writes the status of definitions, one after the other, so that each sees the names that the earlier ones took. Every
/// API server does so; the second one finds nothing left to write.
/// </summary>
internal sealed class DefinitionStatusWriter(
    DefinitionCatalog catalog, DefinitionServices services, ObjectWriter writer)
{
    /// <summary>The revision at which a definition was last found complete, so that most need no plan.</summary>
    private Dictionary<string, Revision> _settled = [];

    /// <summary>False if a write failed.</summary>
    public async Task<bool> WriteAllAsync(CancellationToken stop)
    {
        bool isDone = true;
        Dictionary<string, Revision> settled = [];
        // Of two definitions that want one name, the older one gets it.
        foreach (ServedDefinition definition in catalog.All.OrderBy(static definition => definition.Revision.Value))
        {
            CustomResourceDefinition outline = definition.Outline;
            if (_settled.GetValueOrDefault(definition.Name) != definition.Revision
                && !Plan(outline, definition.Approval, definition.Violations).DeepEquals(outline.Status))
            {
                // The second step follows at once, so that it does not wait for the first step of all others.
                isDone &= await WriteAsync(definition.Name, stop)
                    && (catalog.Find(definition.Name) is not { IsInstalling: true }
                        || await WriteAsync(definition.Name, stop));
            }
            else if (DefinitionConditions.IsTrue(outline, DefinitionConditions.NamesAccepted))
            {
                settled[definition.Name] = definition.Revision;
            }
        }

        _settled = settled;
        return isDone;
    }

    private CustomResourceDefinitionStatus Plan(
        CustomResourceDefinition definition, ApiApproval? approval, string violations) =>
        DefinitionStatus.Plan(
            definition,
            approval,
            violations,
            from other in catalog.All
            where other.Outline.Spec.Group == definition.Spec.Group && other.Name != definition.Metadata.Name
            select other.Outline.Status.AcceptedNames,
            ObjectLifecycle.Now(services.Time));

    private async Task<bool> WriteAsync(string name, CancellationToken stop)
    {
        ApiResult<WriteResult> written = await writer.UpdateAsync(
            stored =>
            {
                var definition = (CustomResourceDefinition)stored.Clone();
                definition.Status =
                    Plan(definition, ApiApproval.Of(definition), StructuralRules.ViolationsOf(definition.Spec));
                return definition;
            },
            services.Write(CustomResourceDefinition.Definition, name, stop) with
            {
                Subresource = "status",
                Manager = FieldManager.Server,
            });
        if (written is { IsOK: false, Error.Reason: not "NotFound" })
        {
            services.Logger.DefinitionNotWritten(name, written.Error.Message);
            return false;
        }

        return true;
    }
}
