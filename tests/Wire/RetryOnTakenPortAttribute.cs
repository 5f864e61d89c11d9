using System.Net.Sockets;
using Keelson.Processes;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;

namespace Keelson.Wire;

/// <summary>
/// For tests that use <see cref="LoopbackPort"/>: if another program took a port before the server could listen on it,
/// the test runs again, and so chooses other ports. No other failure is retried.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RetryOnTakenPortAttribute : NUnitAttribute, IRepeatTest
{
    private const int RunsMax = 3;

    private static readonly string TakenMessage = new SocketException((int)SocketError.AddressAlreadyInUse).Message;

    public TestCommand Wrap(TestCommand command) => new RetryCommand(command);

    private sealed class RetryCommand(TestCommand command) : DelegatingTestCommand(command)
    {
        public override TestResult Execute(TestExecutionContext context)
        {
            for (int run = 1; ; run++)
            {
                TestResult result = Run(context);
                if (run == RunsMax || result.ResultState.Status != TestStatus.Failed
                    || !result.Message.Contains(TakenMessage, StringComparison.OrdinalIgnoreCase))
                {
                    return result;
                }

                context.CurrentResult = context.CurrentTest.MakeTestResult();
                context.CurrentRepeatCount++;
            }
        }

        private TestResult Run(TestExecutionContext context)
        {
            try
            {
                return innerCommand.Execute(context);
            }
            catch (Exception exception)
            {
                context.CurrentResult.RecordException(exception);
                return context.CurrentResult;
            }
        }
    }
}
