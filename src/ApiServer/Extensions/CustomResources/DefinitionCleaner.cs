using System.Text;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Deletes the objects of deleted definitions, and removes a definition's finalizer when none is left
/// (apiextensions-apiserver, pkg/controller/finalizer). It calls no webhook, neither for admission nor for conversion:
/// they are usually removed together with the definition.
/// </summary>
internal sealed class DefinitionCleaner(
    DefinitionCatalog catalog, DefinitionServices services, ChangeRecorder? recorder)
{
    private const int ConcurrencyMax = 16;

    private readonly ObjectLifecycle _lifecycle = new(services.Time, services.Random);

    /// <summary>False while a definition waits for finalizers of its objects, or a write failed.</summary>
    public async Task<bool> CleanAllAsync(CancellationToken stop)
    {
        bool isDone = true;
        foreach (ServedDefinition definition in catalog.All.Where(static definition =>
            definition.IsDeleted
            && definition.Outline.Metadata.Finalizers?.Contains(DefinitionStrategy.Finalizer) == true))
        {
            isDone &= await CleanAsync(definition, stop);
        }

        return isDone;
    }

    /// <summary>Empty for a value that cannot be decoded, which can be deleted in any version.</summary>
    private static string VersionOf(StoredValue stored)
    {
        try
        {
            return TypeMeta.Read(stored.Value.Span).ApiVersion;
        }
        catch (ObjectFormatException)
        {
            return "";
        }
    }

    private ObjectWriter CreateWriter(params IAdmissionPlugin[] plugins) =>
        new(services.Storage, _lifecycle, new AdmissionChain(plugins)) { Recorder = recorder };

    private async Task<bool> CleanAsync(ServedDefinition one, CancellationToken stop)
    {
        // Deletions require the definition's latest revision, with which the catalog wakes the next pass.
        if (await ReportAsync(one, DeletionProgress.Begun(), stop))
        {
            return false;
        }

        ApiResult<bool> isEmpty = one.Versions is { } versions ? await EmptyAsync(one, versions, stop) : true;
        if (!isEmpty.IsOK)
        {
            await ReportAsync(one, DeletionProgress.Failure(isEmpty.Error.Message), stop);
        }
        else if (isEmpty.Value)
        {
            return await ReleaseAsync(one, stop);
        }
        else if (services.Time.GetUtcNow() - one.Outline.Metadata.DeletionTimestamp >= DeletionProgress.Patience)
        {
            await ReportAsync(one, DeletionProgress.Overdue(), stop);
        }

        return false;
    }

    /// <summary>True if no object is left.</summary>
    private async Task<ApiResult<bool>> EmptyAsync(
        ServedDefinition one, CustomVersions versions, CancellationToken stop)
    {
        ObjectWriter writer = CreateWriter(new UnchangedDefinition(one));
        // Each object is written back in the version that it has.
        Dictionary<string, ServedKind> kinds = versions.All.ToDictionary(
            static pair => pair.Key, pair => ServedDefinition.KindOf(pair.Value, new(versions.All, pair.Value)));
        string prefix = ObjectKeys.PrefixOf(versions.Storage);
        var pages = new ObjectPages(services.Storage, prefix) { Cancellation = stop };
        bool isEmpty = true;
        StatusError? failure = null;
        while (pages.HasMore)
        {
            ApiResult<RangeReply> read = await pages.ReadNextAsync();
            if (!read.IsOK)
            {
                return read.Error;
            }

            using RangeReply page = read.Value;
            foreach (StoredValue[] some in page.Values.Chunk(ConcurrencyMax))
            {
                ApiResult<bool>[] gone = await Task.WhenAll(some.Select(stored => DeleteAsync(
                    writer,
                    kinds.GetValueOrDefault(VersionOf(stored)) ?? kinds[versions.Storage.ApiVersion],
                    Encoding.UTF8.GetString(stored.Key.Span)[prefix.Length..].Split('/'),
                    stop)));
                isEmpty &= Array.TrueForAll(gone, static each => each is { IsOK: true, Value: true });
                failure ??= gone.Select(static each => each.Error).FirstOrDefault(static error => error is not null);
            }
        }

        return failure is null ? isEmpty : failure;
    }

    /// <param name="writer">For this definition.</param>
    /// <param name="kind">In which the object is stored.</param>
    /// <param name="nameParts">The object's namespace, if it has one, and its name.</param>
    private static async Task<ApiResult<bool>> DeleteAsync(
        ObjectWriter writer, ServedKind kind, string[] nameParts, CancellationToken stop)
    {
        ApiResult<WriteResult> deleted = await writer.DeleteAsync(
            new DeleteOptions(),
            new WriteRequest(kind, nameParts.Length > 1 ? nameParts[0] : "", nameParts[^1])
            {
                User = UserInfo.Server,
                Cancellation = stop,
            });
        return deleted switch
        {
            { IsOK: true } => deleted.Value.Deleted,
            { Error.Reason: "NotFound" } => true,
            // A lost race is no failure.
            { Error.Reason: "Forbidden" or "Conflict" } => false,
            _ => deleted.Error,
        };
    }

    /// <summary>True if the condition was news and is stored. A failure does not hold up the cleanup.</summary>
    private async Task<bool> ReportAsync(
        ServedDefinition one, CustomResourceDefinitionCondition progress, CancellationToken stop) =>
        DeletionProgress.Advances(one.Outline, progress) && await WriteAsync(one, Advance(progress), stop);

    private Action<CustomResourceDefinition> Advance(CustomResourceDefinitionCondition progress) => definition =>
    {
        if (DeletionProgress.Advances(definition, progress))
        {
            DefinitionConditions.Set(definition.Status, progress, _lifecycle.Now());
        }
    };

    private Task<bool> ReleaseAsync(ServedDefinition one, CancellationToken stop) => WriteAsync(
        one,
        definition =>
        {
            definition.Metadata.Finalizers?.Remove(DefinitionStrategy.Finalizer);
            DefinitionConditions.Set(definition.Status, DeletionProgress.End(one), _lifecycle.Now());
        },
        stop);

    /// <summary>Changes nothing if another server has finished the cleanup.</summary>
    private async Task<bool> WriteAsync(
        ServedDefinition one, Action<CustomResourceDefinition> change, CancellationToken stop)
    {
        ApiResult<WriteResult> written = await CreateWriter().UpdateAsync(
            stored =>
            {
                var definition = (CustomResourceDefinition)stored.Clone();
                if (definition.Metadata.Uid == one.Outline.Metadata.Uid
                    && definition.Metadata.Finalizers?.Contains(DefinitionStrategy.Finalizer) == true)
                {
                    change(definition);
                }

                return definition;
            },
            services.Write(CustomResourceDefinition.Definition, one.Name, stop) with
            {
                Subresource = "status",
                Manager = FieldManager.Server,
            });
        return written.IsOK || written.Error.Reason == "NotFound";
    }

    /// <summary>
    /// Another server may have finished the cleanup, and the objects may be those of a new definition by now. After a
    /// lost race the object is left to the next pass, which begins with the catalog as it is then.
    /// </summary>
    private sealed class UnchangedDefinition(ServedDefinition one) : IAdmissionPlugin
    {
        public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
        {
            request.Require(ObjectKeys.Of(CustomResourceDefinition.Definition, "", one.Name), one.Revision);
            return new(request.IsRetry ? request.Forbid("the object or its definition has changed") : null);
        }
    }
}
