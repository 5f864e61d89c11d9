using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Admission;

/// <summary>One attempt of a write, as admission plugins see it, and what they add to its transaction.</summary>
/// <param name="write">Target, user and options.</param>
/// <param name="value">The object to store; for a deletion, the stored object.</param>
/// <param name="before">The stored object; null for a creation.</param>
internal sealed class AdmissionRequest(WriteRequest write, KubernetesObject value, KubernetesObject? before)
{
    private readonly List<(ReadOnlyMemory<byte> Key, Revision Expected)> _guards = [];
    private readonly List<ObjectWrite> _extraWrites = [];

    public WriteRequest Write => write;

    /// <summary>
    /// Plugins may change or replace it while they mutate; a new object has no uid, creation time or generated name
    /// then. A replacement gets its defaults before the next plugin sees it.
    /// </summary>
    public KubernetesObject Value { get; set; } = value;

    public KubernetesObject? Before => before;

    public bool IsCreate => before is null;

    /// <summary>Null unless the write is a deletion. Plugins see the effective grace period here.</summary>
    public DeleteOptions? Deletion { get; set; }

    public bool IsDelete => Deletion is not null;

    /// <summary>
    /// The options that fit the operation: a patch counts as an update or a creation (apiserver,
    /// pkg/endpoints/handlers/patch.go: patchToUpdateOptions).
    /// </summary>
    public ApiDocument Options
    {
        get
        {
            (string manager, string validation) = write.Options switch
            {
                CreateOptions sent => (sent.FieldManager, sent.FieldValidation),
                UpdateOptions sent => (sent.FieldManager, sent.FieldValidation),
                PatchOptions sent => (sent.FieldManager, sent.FieldValidation),
                _ => ("", ""),
            };
            List<string>? dryRun = write.IsDryRun ? ["All"] : null;
            return Deletion is { } deletion ? deletion
                : IsCreate ? new CreateOptions { DryRun = dryRun, FieldManager = manager, FieldValidation = validation }
                : new UpdateOptions { DryRun = dryRun, FieldManager = manager, FieldValidation = validation };
        }
    }

    /// <summary>
    /// The previous attempt failed because a required key had changed: plugins must not rely on what they cached.
    /// </summary>
    public bool IsRetry { get; init; }

    /// <summary>
    /// The object of the previous attempt to create it. Its random values, such as uid and generated names, are reused,
    /// so that webhooks need not be called again.
    /// </summary>
    public KubernetesObject? PreviousValue { get; private set; }

    /// <summary>Found while plugins prepare, and reported together with the errors of the kind's own rules.</summary>
    public IReadOnlyList<FieldFault> Errors { get; set; } = [];

    /// <summary>The namespace of a new object, which is a condition of the write already; else null.</summary>
    public Found<Namespace>? FoundNamespace { get; set; }

    /// <summary>Null until a webhook or a policy matches the write.</summary>
    public AdmissionNotes? Notes { get; set; }

    public IReadOnlyList<(ReadOnlyMemory<byte> Key, Revision Expected)> Guards => _guards;

    public IReadOnlyList<ObjectWrite> ExtraWrites => _extraWrites;

    /// <summary>
    /// A plugin decided from its cache. If the write is refused, the current state of the store may still allow it.
    /// </summary>
    public bool ReliesOnCache { get; private set; }

    /// <summary>
    /// Adds a condition: the write succeeds only if this is the key's last modification; zero if it must not exist.
    /// </summary>
    public void Require(ReadOnlyMemory<byte> key, Revision expected) => _guards.Add((key, expected));

    /// <summary>Adds a condition that a plugin took from its cache instead of reading it for this attempt.</summary>
    public void RequireCached(ReadOnlyMemory<byte> key, Revision expected)
    {
        ReliesOnCache = true;
        Require(key, expected);
    }

    /// <summary>Takes over from the previous attempt of the same write.</summary>
    public void ContinueFrom(AdmissionRequest? previous) =>
        (Notes, PreviousValue) = (previous?.Notes, previous is { IsCreate: true } ? previous.Value : null);

    /// <summary>Marks the refusal as independent of the plugins' caches, so that the write is not retried.</summary>
    public void MarkFinal() => ReliesOnCache = false;

    /// <summary>Adds a warning to the response, whether the write succeeds or not.</summary>
    public void Warn(string text) => write.Warnings?.Add(text);

    /// <summary>The refusal of a plugin.</summary>
    public StatusError Forbid(string why) => StatusErrors.NotAdmitted(write.PathKind, Value, why);

    /// <summary>Adds a write of another kind's object to the transaction: both succeed or none.</summary>
    public void Add(ObjectWrite extra) => _extraWrites.Add(extra);
}
