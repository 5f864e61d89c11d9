namespace Keelson.ApiServer.Admission;

/// <summary>
/// Tracks which mutating policies and webhooks need to run again (apiserver, pkg/admission/reinvocation.go).
/// </summary>
internal sealed class MutationRounds
{
    /// <summary>For each plugin that may be called again: whether the object has changed since its last call.</summary>
    private Dictionary<object, bool>? _needsReinvocation;

    /// <summary>0, then 1.</summary>
    public int Number { get; set; }

    public bool HasChanged { get; private set; }

    public bool IsDue(object mutator) => Number == 0 || _needsReinvocation?.GetValueOrDefault(mutator) == true;

    /// <param name="reinvoked">Who has run, if that asks to run again after others' changes.</param>
    /// <param name="hasChanged">The call has changed the object.</param>
    public void Record(object? reinvoked, bool hasChanged)
    {
        HasChanged |= hasChanged;
        if (hasChanged)
        {
            _needsReinvocation = _needsReinvocation?.ToDictionary(static pair => pair.Key, static _ => true);
        }

        if (reinvoked is not null)
        {
            (_needsReinvocation ??= [])[reinvoked] = false;
        }
    }
}
