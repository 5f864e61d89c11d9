using System.Runtime.InteropServices;

namespace Keelson.Tools.Processes;

/// <summary>Says in which state a signal leaves the machine, just before the signal ends the process.</summary>
internal sealed class Interruption : IDisposable
{
    private readonly PosixSignalRegistration[] _registrations;
    private volatile string? _state;

    public Interruption() => _registrations = Array.ConvertAll(
        [PosixSignal.SIGINT, PosixSignal.SIGTERM], signal => PosixSignalRegistration.Create(signal, _ => Explain()));

    /// <summary>What is so now, and how to go on. It is null while a step handles signals itself.</summary>
    public string? State
    {
        get => _state;
        set => _state = value;
    }

    public void Dispose() => Array.ForEach(_registrations, static registration => registration.Dispose());

    private void Explain()
    {
        if (_state is { } state)
        {
            Console.Error.WriteLine($"\nInterrupted. {state}");
        }
    }
}
