using System.Diagnostics;
using System.Text;

namespace Keelson.Processes;

/// <summary>A running program whose output is read by lines. Disposing kills it.</summary>
public class ChildProcess : IDisposable
{
    /// <summary>Beside the machines of another suite, a program may get a tenth of a processor.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Process _process;
    private readonly Action<string, bool>? _reader;
    private readonly Lock _lock = new();
    private readonly List<(string Text, bool IsError)> _lines = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _openStreams = 2;
    private bool _isDisposed;

    /// <param name="reader">
    /// Gets each line, and whether it came from standard error, one at a time. With a reader, no output is kept.
    /// </param>
    /// <exception cref="System.ComponentModel.Win32Exception">There is no such program.</exception>
    public ChildProcess(ProcessStartInfo start, Action<string, bool>? reader = null)
    {
        _reader = reader;
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.StandardOutputEncoding = start.StandardErrorEncoding = Encoding.UTF8;
        start.StandardInputEncoding = start.RedirectStandardInput ? new UTF8Encoding(false) : null;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => Take(line.Data, isError: false);
        _process.ErrorDataReceived += (_, line) => Take(line.Data, isError: true);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>The standard output so far.</summary>
    public string Output => Join(isError: false);

    /// <summary>The standard error so far.</summary>
    public string Errors => Join(isError: true);

    /// <summary>Both streams so far, in the order in which their lines arrived.</summary>
    public string Text => Join(isError: null);

    private string Command =>
        $"{Path.GetFileName(_process.StartInfo.FileName)} {string.Join(' ', _process.StartInfo.ArgumentList)}";

    /// <summary>Needs <see cref="ProcessStartInfo.RedirectStandardInput"/>.</summary>
    public void Write(string input) => UnlessInputIsClosed(() => _process.StandardInput.Write(input));

    public void EndInput() => UnlessInputIsClosed(_process.StandardInput.Close);

    /// <summary>Waits for a condition on the output. False if the output ends first.</summary>
    /// <exception cref="TimeoutException">The message has the whole output.</exception>
    public async Task<bool> WaitUntilAsync(Func<bool> condition, string expected, TimeSpan? timeout = null)
    {
        using var deadline = new CancellationTokenSource(timeout ?? Patience);
        while (!deadline.IsCancellationRequested)
        {
            Task changed;
            bool hasEnded;
            lock (_lock)
            {
                (changed, hasEnded) = (_changed.Task, _openStreams == 0);
            }

            bool holds = condition();
            if (holds || hasEnded)
            {
                return holds;
            }

            await changed.WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        throw new TimeoutException($"{Command} gave no {expected} within {timeout ?? Patience}:\n{Text}");
    }

    /// <summary>Returns the first line that contains the text, on either stream.</summary>
    /// <exception cref="IOException">The program ended without such a line.</exception>
    public async Task<string> WaitForLineAsync(string part)
    {
        await WaitUntilAsync(() => FindLine(part) is not null, $"line with '{part}'");
        return FindLine(part) ?? throw new IOException($"{Command} ended without a line with '{part}':\n{Text}");
    }

    /// <inheritdoc cref="WaitForEndAsync"/>
    public ProcessResult WaitForEnd(TimeSpan? timeout = null) => WaitForEndAsync(timeout).GetAwaiter().GetResult();

    /// <summary>Waits for the exit and for the rest of the output.</summary>
    /// <exception cref="TimeoutException">The program took too long, and was killed with its children.</exception>
    public async Task<ProcessResult> WaitForEndAsync(TimeSpan? timeout = null)
    {
        try
        {
            // The caller may block the thread of its context.
            await _process.WaitForExitAsync().WaitAsync(timeout ?? Patience).ConfigureAwait(false);
            return new ProcessResult(_process.ExitCode, Output, Errors);
        }
        catch (TimeoutException exception)
        {
            _process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{Command} did not end within {timeout ?? Patience}:\n{Text}", exception);
        }
    }

    /// <param name="signal">A signal's name, as for kill(1).</param>
    public void Signal(string signal)
    {
        if (!HasExited)
        {
            // Every shell has kill built in, but a minimal system has no program of that name.
            using Process kill = Process.Start("sh", ["-c", $"kill -{signal} {Id}"]);
            kill.WaitForExit();
        }
    }

    public void Terminate() => Signal("TERM");

    /// <summary>Sends SIGKILL without waiting for the exit.</summary>
    public void BeginKill() => _process.Kill();

    /// <summary>Sends SIGKILL, and waits for the exit.</summary>
    public void Kill()
    {
        if (!HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }
    }

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (disposing && !Interlocked.Exchange(ref _isDisposed, true))
        {
            Kill();
            _process.Dispose();
        }
    }

    private static void UnlessInputIsClosed(Action write)
    {
        try
        {
            write();
        }
        catch (IOException)
        {
            // The program has exited, and its exit code says why.
        }
    }

    private void Take(string? line, bool isError)
    {
        lock (_lock)
        {
            if (line is null)
            {
                _openStreams--;
            }
            else if (_reader is null)
            {
                _lines.Add((line, isError));
            }
            else
            {
                _reader(line, isError);
            }

            _changed.SetResult();
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private string? FindLine(string part)
    {
        lock (_lock)
        {
            return _lines.Find(line => line.Text.Contains(part, StringComparison.Ordinal)).Text;
        }
    }

    private string Join(bool? isError)
    {
        lock (_lock)
        {
            return string.Concat(
                _lines.Where(line => isError is null || line.IsError == isError).Select(line => line.Text + '\n'));
        }
    }
}
